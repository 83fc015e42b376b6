package dev.faultline.harness.compose;

import dev.faultline.harness.image.UnpackedImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A guess at the parts of an application, for the settings that {@code init} writes.
 *
 * @param entry the service that most likely takes the users' requests
 * @param port its port; empty if neither the file nor its image declares one
 * @param database a service with an SQL database that rules can query without further settings
 * @param hasWorkload whether the project already has clients or test commands
 */
public record ProjectOutline(
    String entry, Optional<Integer> port, Optional<String> database, boolean hasWorkload) {
  private static final List<Integer> SQL_PORTS = List.of(5432, 3306);

  /** The ports of common databases, caches, brokers and debuggers, none of which speak HTTP. */
  private static final List<Integer> OTHER_PROTOCOLS =
      List.of(
          22, 25, 443, 1025, 1433, 2181, 3306, 4222, 4369, 5005, 5432, 5672, 5678, 6379, 9092, 9229,
          11211, 27017);

  /** Matches services that may speak HTTP, but are not the application. */
  private static final Pattern TOOL =
      Pattern.compile(
          "adminer|pgadmin|phpmyadmin|mongo-express|commander|flower|grafana|prometheus|exporter|jaeger|kibana|elasticsearch|mailhog|mailpit|mailcatcher|minio|rabbitmq");

  private static final Pattern SQL_IMAGE =
      Pattern.compile("(.*/)?(postgres(ql)?|postgis|pgvector|timescaledb|mysql|mariadb)");

  /** A service with the ports that it declares, or else those of its image. */
  private record Candidate(ServiceGroup group, Service service, List<Integer> ports) {
    Optional<Integer> httpPort() {
      return ports.stream().filter(port -> !OTHER_PROTOCOLS.contains(port)).findFirst();
    }

    boolean isTool() {
      return TOOL.matcher(group.name() + " " + service.image().reference()).find();
    }

    /** A worker often has the image of a server, with its ports, and another command. */
    boolean listens() {
      return !group.ports().isEmpty() || service.launch().words().isEmpty();
    }

    boolean isDatabase() {
      return (ports.stream().anyMatch(SQL_PORTS::contains)
              || SQL_IMAGE.matcher(Service.withoutTag(service.image().reference())).matches())
          && Database.of(service).isPresent();
    }
  }

  /** Examines {@code file}. {@code images} returns the image of a service, if it is available. */
  public static ProjectOutline of(
      ComposeFile file, Function<Service, Optional<UnpackedImage>> images) {
    List<String> nodes = file.nodes(_ -> false);
    List<Candidate> candidates = new ArrayList<>();
    boolean hasWorkload = file.hasClientConfig();
    for (ServiceGroup group : file.groups()) {
      if (group.containers().isEmpty()) {
        continue;
      }
      Service service = Objects.requireNonNull(file.services().get(group.containers().getFirst()));
      Optional<UnpackedImage> image = images.apply(service);
      hasWorkload |=
          service.mountsTestCommands()
              || image
                  .filter(each -> new UnpackedServiceImages(_ -> each).hasTestCommands(service))
                  .isPresent();
      if (nodes.contains(service.name())) {
        candidates.add(
            new Candidate(
                group,
                service,
                group.ports().isEmpty()
                    ? image.map(ProjectOutline::tcpPorts).orElse(List.of())
                    : group.ports()));
      }
    }
    Candidate entry =
        Collections.max(
            candidates,
            Comparator.comparing((Candidate each) -> !each.isTool() && !each.isDatabase())
                .thenComparing(each -> each.httpPort().isPresent())
                .thenComparing(Candidate::listens)
                .thenComparingInt(each -> dependencyDepth(each.service, file))
                .thenComparing(each -> !each.group.ports().isEmpty()));
    return new ProjectOutline(
        entry.group.name(),
        entry.httpPort(),
        candidates.stream()
            .filter(each -> !each.equals(entry) && each.isDatabase())
            .map(each -> each.group.name())
            .findFirst(),
        hasWorkload);
  }

  private static List<Integer> tcpPorts(UnpackedImage image) {
    return image.configuration().exposedPorts().stream()
        .filter(port -> port.matches("\\d{1,5}(/tcp)?"))
        .map(port -> Integer.parseInt(port.replace("/tcp", "")))
        .sorted()
        .toList();
  }

  /** Returns the length of the longest chain of services behind {@code service}. */
  private static int dependencyDepth(Service service, ComposeFile file) {
    return service.startsAfter().keySet().stream()
        .mapToInt(
            other -> 1 + dependencyDepth(Objects.requireNonNull(file.services().get(other)), file))
        .max()
        .orElse(0);
  }
}
