package dev.faultline.harness.system.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.UserError;
import dev.faultline.harness.system.FaultProvider;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.harness.system.NodeAddresses;
import dev.faultline.harness.system.Nodes;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.machine.LocalCommand;
import dev.faultline.harness.system.machine.Program;
import dev.faultline.harness.system.model.MembershipChanges;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real shells to check that the values of variables arrive unchanged and never execute. */
@Tag("nightly")
class ShellValuesTest {

  private static final List<String> VALUES =
      List.of(
          "my $(touch x) 'store'",
          "a\"; touch x; \" `touch x` \\ \\$HOME * {pid} {through} {node} #) }\\",
          "one\ntouch x\n  two");

  private static final NodeAddresses NODE = Nodes.second(Optional.empty());
  private static final FaultedNode RUNNING =
      new FaultedNode(NODE, Map.of("pid", "4711"), true, Optional.empty());

  private Path here;

  @BeforeEach
  void createDirectory(@TempDir Path parent) throws IOException {
    here = Files.createDirectory(parent.resolve("my $(touch x) 'store'"));
    // Like the real one, it joins the words after the destination and has a shell parse them.
    Files.writeString(here.resolve("ssh"), "#!/bin/sh\nshift 3\nexec sh -c \"${*:-sh}\"\n");
    assertThat(here.resolve("ssh").toFile().setExecutable(true)).isTrue();
  }

  @AfterEach
  void noValueWasExecuted() {
    assertThat(here.resolve("x")).doesNotExist();
  }

  private static String yaml(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  private SystemDescription system(String keys, String value) throws IOException {
    Path file =
        Files.writeString(
            here.resolve("db.yaml"), "name: db\npeers: direct\noptions: {v: none}\n" + keys + "\n");
    return SystemFile.parse(file)
        .load(Optional.empty(), List.of("v=" + value), getClass().getClassLoader());
  }

  private void beginFault(String keys, String value) throws Exception {
    system("program: sh\nfaults: {f: {" + keys + "}}", value).faults().getFirst().begin(RUNNING);
  }

  private String run(List<String> command) throws IOException {
    return new LocalCommand(command, here).run();
  }

  /** Each script prints the value in angle brackets. */
  static List<String> scripts() {
    return List.of(
        "printf '<%s>' {v}",
        "printf %s '<{v}>'",
        "printf %s \"<{v}>\"",
        "a={v}; printf %s \"<$a>\"",
        "printf %s \"<$(printf %s {v})>\"",
        "printf %s \"$(printf %s \"$(printf %s '<{v}>')\")\"",
        "printf %s \"<$(case a in a) printf %s {v};; esac)>\"",
        "printf %s \"<$( (true); printf %s {v})\"'>'",
        "a=`printf %s '{v}'`; printf %s \"<$a>\"",
        "printf %s \"<`printf %s {v}`>\"",
        "printf %s \"<`printf %s \\\"{v}\\\"`>\"",
        "printf %s ${unset:-\\<{v}\\>}",
        "printf %s \"${unset:-<{v}>}\"",
        "printf '<%s>' \"${unset:-{v}}\"",
        "a={v}.; printf %s \"<${a%.}${a#{v}.}>\"",
        "cat <<END\n<{v}>\nEND",
        "cat <<END\n<$(printf %s {v})>\nEND",
        "cat <<'END'\n<{v}>\nEND",
        "cat <<-\\END >/dev/null\n\tit's\n\tEND\nprintf '<%s>' {v}",
        "# it's {v}\nprintf '<%s>' {v} # \"{v}",
        ": $((({index} << 1) - 1)); printf '<%s>' {v}",
        "sh -c 'printf \"<%s>\" {v}'",
        "env A=b sh -ec \"printf %s '<{v}>'\" 2>&1",
        "sh -c 'printf \"<%s>\" \"$1\"' sh {v}",
        "sh -c \"sh -c 'printf %s \\\"<{v}>\\\"'\"",
        "eval printf \"'<%s>'\" {v}",
        "trap 'printf \"<%s>\" {v}' EXIT",
        "if true; then ./ssh -p 22 n2 printf \"'<%s>'\" {v}; fi",
        "./ssh -p 22 n2 'printf %s \"<{v}>\"'",
        "echo n2 | xargs -I@ ./ssh -p 22 @ printf \"'<%s>'\" {v}",
        "./ssh -p 22 n2 <<END\nprintf '<%s>' {v}\nEND",
        "sh <<'END'\nprintf %s \"<{v}>\"\nEND");
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void aValueStaysDataInAFaultCommand(String script) throws Exception {
    for (String value : VALUES) {
      beginFault("begin: " + yaml("exec >out\n" + script), value);
      assertThat(Files.readString(here.resolve("out")).strip()).isEqualTo("<" + value + ">");
    }
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void aValueStaysDataInANodeThatBashStarts(String script) throws Exception {
    assumeTrue(new Program("bash", "").onPath().isPresent());
    for (String value : VALUES) {
      SystemDescription system = system("program: [bash, -c, " + yaml(script) + "]", value);
      assertThat(run(system.process(NODE, SystemOptions.STANDARD).words()))
          .isEqualTo("<" + value + ">");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "program: sh\narguments: [-c, 'printf %s {here}']",
        "program: [env, A=b, /bin/sh, -o, errexit, -c]\narguments: ['printf %s {here}']",
        "program: [sh, -c, 'printf %s \"$0\"', '{here}']",
        "program: [./ssh, -p, 22, n2, printf, '%s', '{here}']",
        "program: [printf, '%s', '{here}']"
      })
  void onlyWordsThatAShellParsesAreQuoted(String keys) throws Exception {
    assertThat(run(system(keys, "").process(NODE, SystemOptions.STANDARD).words()))
        .isEqualTo(here.toString());
  }

  @Test
  void aContainerWhoseEntryPointIsAShell() throws Exception {
    SystemDescription system =
        system("image: db\nentry-point: [sh, -c]\narguments: ['printf %s {v}']", VALUES.getFirst());
    List<String> command = new ArrayList<>(List.of("sh", "-c"));
    command.addAll(system.container(NODE, SystemOptions.STANDARD).words());
    assertThat(run(command)).isEqualTo(VALUES.getFirst());
  }

  @Test
  void generatedScriptsAreQuotedAndOtherFilesAreNot() throws Exception {
    String keys =
        "program: sh\nfiles: {a.sh: 'printf %s {here}', b: \"#!/bin/sh\\nprintf %s {here}\", c: '{here}'}";
    Map<String, String> files = system(keys, "").files(NODE, SystemOptions.STANDARD);
    assertThat(run(List.of("sh", "-c", files.get("a.sh")))).isEqualTo(here.toString());
    assertThat(run(List.of("sh", "-c", files.get("b")))).isEqualTo(here.toString());
    assertThat(files.get("b")).startsWith("#!/bin/sh\n");
    assertThat(files.get("c")).isEqualTo(here.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"../n2/config", "/etc/db.conf", "a/../../b"})
  void generatedFilesStayInTheDataDirectory(String path) {
    assertThatThrownBy(() -> system("program: sh\nfiles: {'" + path + "': text}", ""))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("is outside the node's data directory");
  }

  /** MariaDB itself would pass the path to a shell. */
  @Test
  void theGaleraScriptRefusesSuchADataDirectory() {
    String script = Path.of("../systems/mariadb-galera/node.sh").toAbsolutePath().toString();
    assertThatThrownBy(() -> run(List.of(script, "1", here.toString(), "1", "2", "3", "4", "all")))
        .hasMessageContaining("cannot safely use a path with shell special characters");
  }

  @Test
  void membershipCommands() throws Exception {
    String keys =
        """
        program: sh
        members:
          list: ['true']
          listed: '{node}'
          remove: [sh, -c, 'cd {here} && printf "%s|" {v} {through} >out']
        """;
    system(keys, VALUES.get(1))
        .ability(MembershipChanges.class)
        .orElseThrow()
        .connect(Map.of("n1", Nodes.at(4000)), Map.of("n2", NODE))
        .remove("n1", "n2")
        .toCompletableFuture()
        .join();
    assertThat(here.resolve("out")).hasContent(VALUES.get(1) + "|127.0.0.1:4000|");
  }

  @Test
  void membershipCommandsAreCheckedBeforeTheRun() throws Exception {
    SystemDescription system =
        system(
            "program: sh\nmembers: {list: ['true'], listed: '{node}', remove: [sh, -c, 'echo ls {data} | sh']}",
            "");
    system.ability(MembershipChanges.class).orElseThrow().validate("/runs/n1", false);
    assertThatThrownBy(() ->
            system.ability(MembershipChanges.class).orElseThrow().validate("/my runs/n1", false))
        .hasMessageContaining("piped into a shell");
    assertThatThrownBy(() ->
            system.ability(MembershipChanges.class).orElseThrow().validate("/var/lib/db", true))
        .hasMessageContaining("inside the container");
  }

  @Test
  void theCommandThatEndsAFaultAfterACrash() throws Exception {
    for (String end : List.of("'touch {here}/ended'", "[touch, ended]")) {
      SystemDescription system =
          system("program: sh\nfaults: {f: {begin: 'true', end: " + end + "}}", "");
      new LocalCommand(system.faults().getFirst().endAfterCrash(RUNNING), here.resolve("..")).run();
      assertThat(Files.deleteIfExists(here.resolve("ended"))).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"'rm -rf {data}/wal'", "[rm, -rf, '{data}/wal']"})
  void dataIsRefusedWhereItWouldNameOtherFilesOfThisMachine(String end) throws Exception {
    FaultProvider fault =
        system("program: sh\nfaults: {f: {begin: 'true', end: " + end + "}}", "")
            .faults()
            .getFirst();
    assertThat(fault.refusal("process")).isEmpty();
    assertThat(fault.refusal("existing")).get().asString().contains("{data}");
    assertThat(fault.refusal("docker")).get().asString().contains("docker exec {container}");
  }

  @Test
  void dataMayBeUsedInsideAContainer() throws Exception {
    String keys = "program: sh\nfaults: {f: {begin: 'docker exec {container} ls {data}'}}";
    assertThat(system(keys, "").faults().getFirst().refusal("docker")).isEmpty();
  }

  @Test
  void arithmeticListsAndShellVariablesWorkAsWritten() throws Exception {
    beginFault(
        "begin: 'pid=own; echo etcd-$(({index} - 1)) $(({v})) {pid} ${pid} {others:NODE PORT} >out'",
        "2 * 3");
    assertThat(here.resolve("out")).hasContent("etcd-1 6 4711 own n1 5001,n3 5003");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo $(({v} + 1))",
        "echo \\{v}",
        "echo $'{v}'",
        "echo rm {v} | sh",
        "sh -c 'echo `echo {v}`'",
        "cat <<'END'\n{v}\nEND"
      })
  void aFaultDoesNotBeginIfItsEndCannotBeQuoted(String end) {
    assertThatThrownBy(() ->
            beginFault("begin: touch begun, end: " + yaml(end), "a[$(touch x)]\nEND\ntouch x"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("shell command");
    assertThat(here.resolve("begun")).doesNotExist();
  }
}
