package dev.faultline.harness.compose;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.commands.TestCommand;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.image.RootedPaths;
import dev.faultline.harness.image.UnpackedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;

/** Inspects the images of services in their unpacked form, which needs no container engine. */
public record UnpackedServiceImages(ImageResolver images) implements ComposeFile.Images {
  private static final Path COMMANDS = Path.of(ComposeFile.TEST_COMMANDS_DIRECTORY);

  /**
   * Returns the image of {@code service}.
   *
   * @throws UserError if it is unavailable; it reports a problem of the environment
   */
  public UnpackedImage imageOf(Service service) {
    try {
      return images.resolve(
          new ImageReference(
              service.image().reference(), service.image().recipe(), service.mayPull()));
    } catch (EnvironmentException e) {
      throw new UserError(e);
    }
  }

  @Override
  public boolean hasTestCommands(Service service) {
    return Uncheck.get(
        () -> Files.exists(RootedPaths.resolve(imageOf(service).root(), COMMANDS.toString())));
  }

  /**
   * Returns the test commands in the image, bind mounts and configs of {@code service}, in a fixed
   * order.
   */
  public List<TestCommand> testCommands(Service service) throws IOException {
    Map<TestCommand, Boolean> found = new LinkedHashMap<>();
    for (String template : list(service, COMMANDS)) {
      for (String name : list(service, COMMANDS.resolve(template))) {
        Path path = COMMANDS.resolve(template).resolve(name);
        Optional<TestCommand> command = TestCommand.of(template, name);
        if (command.isPresent() && !Files.isDirectory(onHost(service, path))) {
          found.put(command.get(), isExecutable(service, path));
        }
      }
    }
    return TestCommand.requireExecutable(found);
  }

  private boolean isExecutable(Service service, Path path) throws IOException {
    for (ServiceFile file : service.files()) {
      if (Path.of(file.target()).equals(path)) {
        return (file.mode() & 0111) != 0;
      }
    }
    Path file = onHost(service, path);
    return Files.isSymbolicLink(file) || (Files.isRegularFile(file) && Files.isExecutable(file));
  }

  /**
   * Returns the names in a directory of the container, including those that lead to a mount point.
   */
  private Set<String> list(Service service, Path directory) throws IOException {
    Set<String> names = new TreeSet<>();
    Path source = onHost(service, directory);
    if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
      MoreFiles.listFiles(source).forEach(file -> names.add(String.valueOf(file.getFileName())));
    }
    Stream.concat(
            service.mounts().stream().map(ServiceMount::target),
            service.files().stream().map(ServiceFile::target))
        .map(Path::of)
        .filter(target -> target.startsWith(directory) && !target.equals(directory))
        .forEach(target -> names.add(target.getName(directory.getNameCount()).toString()));
    return names;
  }

  /**
   * Returns where a path of the container comes from. Its last component may be a symbolic link.
   */
  private Path onHost(Service service, Path path) throws IOException {
    Optional<ServiceMount> bind =
        service.mounts().stream()
            .filter(mount -> mount.isHostData() && path.startsWith(mount.target()))
            .max(Comparator.comparingInt(mount -> mount.target().length()));
    return bind.isPresent()
        ? Path.of(bind.get().source()).resolve(Path.of(bind.get().target()).relativize(path))
        : RootedPaths.resolve(imageOf(service).root(), String.valueOf(path.getParent()))
            .resolve(path.getFileName());
  }
}
