package dev.faultline.results.campaign;

import dev.faultline.results.LockFile;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.StoredResultsException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The directory of one campaign, {@code <base>/<time>-<name>/}. It contains {@code campaign.json},
 * the reports, and the run directories under {@code runs}. Immutable.
 */
public record CampaignDirectory(Path path) {

  private static final String JSON_FILE_NAME = "campaign.json";
  private static final String LOCK_FILE_NAME = "campaign.lock";

  public record StoredCampaign(CampaignDirectory directory, Campaign campaign) {}

  /**
   * Creates the directory of {@code campaign} in {@code base}, and points {@code latest} to it.
   *
   * @throws IOException if it cannot be created
   */
  public static CampaignDirectory create(Path base, Campaign campaign) throws IOException {
    Shard shard = campaign.shard();
    String shardSuffix = shard.unsharded() ? "" : "-" + shard.number() + "of" + shard.shardCount();
    CampaignDirectory directory =
        new CampaignDirectory(
            RunDirectory.createUniqueAsLatest(
                base, campaign.name() + shardSuffix, campaign.started()));
    Files.createDirectory(directory.runs());
    return directory;
  }

  /**
   * Opens a stored campaign.
   *
   * @param path the campaign's directory, the pointer {@code latest}, or a directory that contains
   *     exactly one campaign
   * @throws StoredResultsException if the path does not identify one campaign; the message says
   *     what to specify
   */
  public static StoredCampaign open(Path path) throws IOException {
    Path directory = RunDirectory.resolvePointer(path);
    if (Files.isRegularFile(directory.resolve(JSON_FILE_NAME))) {
      return read(directory);
    }
    List<StoredCampaign> campaigns = Files.isDirectory(directory) ? readAll(directory) : List.of();
    if (campaigns.size() == 1) {
      return campaigns.getFirst();
    }
    throw new StoredResultsException(
        campaigns.isEmpty()
            ? path + " is not a campaign's directory: it has no " + JSON_FILE_NAME
            : "%s holds %s campaigns; give one of them, such as %s"
                .formatted(path, campaigns.size(), campaigns.getLast().directory().path()));
  }

  /**
   * Returns the directory of the most recent INVALID run of the campaign in {@code path}. Returns
   * empty if the path is not a campaign, or there is no such run.
   */
  public static Optional<Path> lastFinding(Path path) throws IOException {
    Path directory = RunDirectory.resolvePointer(path);
    return Files.isRegularFile(directory.resolve(JSON_FILE_NAME))
        ? read(directory).campaign().outcomes().stream()
            .filter(RunOutcome::failed)
            .max(Comparator.comparing(RunOutcome::started))
            .map(RunOutcome::directory)
            .map(directory::resolve)
            // A hunt has its runs below its own directory.
            .map(run ->
                Files.exists(run.resolve(RunDirectory.LATEST))
                    ? RunDirectory.resolvePointer(run.resolve(RunDirectory.LATEST))
                    : run)
        : Optional.empty();
  }

  private static StoredCampaign read(Path directory) throws IOException {
    return new StoredCampaign(
        new CampaignDirectory(directory), Campaign.read(directory.resolve(JSON_FILE_NAME)));
  }

  /** Returns the campaigns in {@code base}, oldest first. Fails if one cannot be read. */
  public static List<StoredCampaign> readAll(Path base) throws IOException {
    return readLatest(
        base,
        _ -> true,
        Integer.MAX_VALUE,
        damaged -> {
          throw damaged;
        });
  }

  /**
   * Returns the campaigns in {@code base} that {@code campaign} can be compared with, oldest first.
   * They have the same name, started earlier, and are either unsharded or the same shard.
   *
   * @param limit only this many of the latest are read
   * @param damaged receives those that cannot be read
   */
  public static List<StoredCampaign> earlierCampaigns(
      Campaign campaign, Path base, int limit, Consumer<StoredResultsException> damaged)
      throws IOException {
    return readLatest(
        base,
        other ->
            other.name().equals(campaign.name())
                && other.started().isBefore(campaign.started())
                && (other.shard().unsharded() || other.shard().equals(campaign.shard())),
        limit,
        damaged);
  }

  /** The name of a campaign's directory begins with its time. */
  private static List<StoredCampaign> readLatest(
      Path base, Predicate<Campaign> isWanted, int limit, Consumer<StoredResultsException> damaged)
      throws IOException {
    List<StoredCampaign> campaigns = new ArrayList<>();
    String[] names = Objects.requireNonNullElse(base.toFile().list(), new String[0]);
    for (Path entry :
        Stream.of(names).map(base::resolve).sorted(Comparator.reverseOrder()).toList()) {
      // An archive may have replaced the link with a copy of its target.
      if (campaigns.size() < limit
          && !entry.endsWith(RunDirectory.LATEST)
          && Files.isRegularFile(entry.resolve(JSON_FILE_NAME))) {
        try {
          Optional.of(read(entry))
              .filter(it -> isWanted.test(it.campaign))
              .ifPresent(campaigns::add);
        } catch (StoredResultsException e) {
          damaged.accept(e);
        }
      }
    }
    campaigns.sort(
        Comparator.<StoredCampaign, Instant>comparing(stored -> stored.campaign().started())
            .thenComparing(stored -> stored.directory().path()));
    return campaigns;
  }

  public Path json() {
    return path.resolve(JSON_FILE_NAME);
  }

  public Path html() {
    return path.resolve("campaign.html");
  }

  public Path summaryMarkdown() {
    return path.resolve("summary.md");
  }

  public Path junitXml() {
    return path.resolve("junit.xml");
  }

  public Path runs() {
    return path.resolve("runs");
  }

  /**
   * Takes a file lock that prevents others from running this campaign until the result is closed.
   * Returns empty if the lock is already held.
   */
  public Optional<Closeable> tryLock() throws IOException {
    return LockFile.tryLock(path.resolve(LOCK_FILE_NAME));
  }
}
