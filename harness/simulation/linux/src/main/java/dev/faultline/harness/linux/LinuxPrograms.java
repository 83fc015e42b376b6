package dev.faultline.harness.linux;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.linux.fs.ContainerStorage;
import dev.faultline.harness.linux.fs.DirectoryAliases;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.PrivateDirectories;
import dev.faultline.harness.linux.syscalls.Syscalls;
import dev.faultline.harness.linux.task.SimulatedKernel;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs any Linux program as a node of a simulated cluster. */
public final class LinuxPrograms implements NodePrograms {

  /** Creates the provider. Called by {@code ServiceLoader}. */
  public LinuxPrograms() {}

  @Override
  public void check(Launch launch) throws EnvironmentException {
    ProgramInvocation.of(launch);
    checkHost();
  }

  @Override
  public void checkHost() throws EnvironmentException {
    HostCheck.require();
  }

  @Override
  public void checkContainers() throws EnvironmentException {
    HostCheck.requireContainers();
  }

  @Override
  public Path containerScratchParent() throws EnvironmentException {
    return HostCheck.requireContainers();
  }

  @Override
  public Machines begin(SimulationContext context, LoopbackNetwork network, ScratchPaths scratch) {
    return new LinuxMachines(context, network, scratch);
  }

  /** The machines of one cluster, which share a {@link SimulatedKernel}. */
  static final class LinuxMachines implements Machines {

    private final SimulationContext context;
    private final LoopbackNetwork network;
    private final ScratchPaths scratch;
    private @Nullable SimulatedKernel simulation;
    private @Nullable DirectoryAliases aliases;
    private boolean keepsRealPaths;
    private final List<LinuxMachine> machines = new ArrayList<>();
    private final Map<String, PrivateDirectories> directories = new LinkedHashMap<>();

    /**
     * By node name, the unsupported features that its programs requested at start-up and ran
     * without.
     */
    private final Map<String, Set<String>> knownProbes = new LinkedHashMap<>();

    private final List<String> nodeNamesBySlot = new ArrayList<>();

    LinuxMachines(SimulationContext context, LoopbackNetwork network, ScratchPaths scratch) {
      this.scratch = scratch;
      this.context = context;
      this.network = network;
    }

    @Override
    public NodeMachine machine(NodeMachine.Setup setup) throws EnvironmentException, IOException {
      LinuxMachine machine = uninitializedMachine(setup);
      if (simulation == null) { // A node that is replaced during the run initializes itself.
        InitializationCache.initialize(
            machine,
            setup,
            network.hosts().stream()
                .filter(host -> host.name().equals(setup.node()))
                .findFirst()
                .orElse(null));
      }
      return machine;
    }

    private LinuxMachine uninitializedMachine(NodeMachine.Setup setup)
        throws EnvironmentException, IOException {
      if (!nodeNamesBySlot.contains(
          setup.node())) { // A replacement node reuses its predecessor's slot.
        nodeNamesBySlot.add(setup.node());
      }
      createDirectories(setup);
      return machine(setup, nodeNamesBySlot.indexOf(setup.node()), 0);
    }

    @Override
    public NodeMachine commandMachine(NodeMachine.Setup setup, int number)
        throws EnvironmentException, IOException {
      if (!directories.containsKey(setup.node())) { // Test commands pass state on through /tmp.
        createDirectories(setup);
      }
      return machine(setup, SharedPage.COMMAND_SLOT, number - 1);
    }

    @Override
    public LinuxMachine initializationMachine(NodeMachine.Setup setup)
        throws EnvironmentException, IOException {
      keepsRealPaths = true;
      return uninitializedMachine(setup);
    }

    private void createDirectories(NodeMachine.Setup setup) throws IOException {
      Path root = setup.dataDirectory().resolveSibling(setup.node() + ".private");
      directories.put(setup.node(), new PrivateDirectories(root));
    }

    private FileSystemView view(NodeMachine.Setup setup, ProgramInvocation program)
        throws EnvironmentException, IOException {
      List<Path> inputs = new ArrayList<>(context.inputDirectories());
      inputs.addAll(program.codePaths());
      inputs.add(setup.log().resolveSibling(""));
      PrivateDirectories nodeDirectories = Objects.requireNonNull(directories.get(setup.node()));
      for (Path input : context.inputDirectories()) {
        if (nodeDirectories
            .mounts()
            .containsKey(input.toRealPath())) { // A system file directly in /tmp.
          inputs.addAll(program.namedFiles());
        }
      }
      if (aliases == null) {
        aliases =
            new DirectoryAliases(
                setup.dataDirectory().toRealPath().resolveSibling("host.d"), scratch);
      }
      FileSystemView view =
          new FileSystemView(
              HostCheck.require(),
              nodeDirectories,
              List.of(setup.dataDirectory(), setup.output()),
              inputs,
              aliases);
      aliases.addLog(setup.log());
      if (!keepsRealPaths) {
        PortableInvocation.addAliases(program, context.inputDirectories(), view);
      }
      return view;
    }

    private HostProgram hostProgram(NodeMachine.Setup setup, Launch launch)
        throws EnvironmentException, IOException {
      ProgramInvocation invocation = ProgramInvocation.of(launch);
      return new HostProgram(invocation, view(setup, invocation), setup.dataDirectory());
    }

    private InstalledContainer install(NodeMachine.Setup setup, NodeContainer container)
        throws EnvironmentException, IOException {
      HostCheck.requireContainers();
      PrivateDirectories own = Objects.requireNonNull(directories.get(setup.node()));
      Path directory = Files.createDirectory(own.root().resolve("machine-" + machines.size()));
      return new InstalledContainer(container, new ContainerStorage(setup, directory), own);
    }

    private LinuxMachine machine(NodeMachine.Setup setup, int slot, int incarnations)
        throws EnvironmentException, IOException {
      NodeContainer container = setup.container();
      MachineProgram program =
          container == null ? hostProgram(setup, setup.launch()) : install(setup, container);
      Path parent = setup.dataDirectory().resolveSibling("");
      LinuxMachine created =
          new LinuxMachine(
              setup,
              context,
              network,
              slot,
              incarnations,
              program,
              launch -> hostProgram(setup, launch),
              knownProbes.computeIfAbsent(setup.node(), _ -> new LinkedHashSet<>()),
              () -> simulation(parent));
      machines.add(created);
      return created;
    }

    /**
     * Returns the simulated kernel. It is created when the first program starts, because it starts
     * threads.
     */
    private SimulatedKernel simulation(Path folder) throws IOException {
      SimulatedKernel current = simulation;
      if (current == null) {
        current =
            Syscalls.createKernel(
                context.scheduler(),
                network,
                context.randomStream("programs"),
                context.watch(),
                folder);
        simulation = current;
      }
      return current;
    }

    @Override
    public void close() {
      try {
        for (LinuxMachine each : machines) {
          each.close();
        }
        for (PrivateDirectories each : directories.values()) {
          each.close();
        }
        if (simulation != null) {
          simulation.close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
