package dev.faultline.harness.campaign;

import dev.faultline.harness.UserError;
import dev.faultline.harness.YamlNode;
import dev.faultline.results.migration.FormerNames;
import dev.faultline.results.series.FindingIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The contents of {@code accepted.yaml}: the known findings that a project accepts, each with a
 * reason. They are identified by the ids that campaigns and hunts print. Immutable.
 *
 * <pre>{@code
 * F-3f2a91c0: stale reads after a pause, until 4.2 is out
 * }</pre>
 *
 * @param file the file's location; it need not exist
 */
public record AcceptedFindings(Path file, Map<String, String> reasonsByFindingId) {

  /** The default name of the file. */
  public static final String FILE_NAME = "accepted.yaml";

  /**
   * Reads the accepted findings of a campaign from the campaign file's directory, or from the
   * working directory for a built-in campaign. If the file does not exist, no findings are
   * accepted.
   *
   * @param campaign a file or a built-in campaign, as for {@link CampaignFile#read}
   * @throws UserError if the file is invalid
   * @throws IOException if it cannot be read
   */
  public static AcceptedFindings of(String campaign) throws IOException {
    Path campaignFile = Path.of(campaign);
    return read(
        Files.exists(campaignFile) ? campaignFile.resolveSibling(FILE_NAME) : Path.of(FILE_NAME));
  }

  /** Like {@link #of}, for the accepted findings in {@code file}. */
  public static AcceptedFindings read(Path file) throws IOException {
    Map<String, String> reasonsByFindingId = new LinkedHashMap<>();
    if (Files.exists(file)) {
      YamlNode.Mapping content = YamlNode.read(file).mapping(FILE_NAME, List.of());
      for (Map.Entry<String, YamlNode.Entry> entry : content.entries().entrySet()) {
        reasonsByFindingId.put(requireFindingId(entry), requireReason(content, entry));
      }
    }
    return new AcceptedFindings(file, FormerNames.withCurrentIds(reasonsByFindingId));
  }

  private static String requireFindingId(Map.Entry<String, YamlNode.Entry> entry) {
    if (!FindingIds.PATTERN.matcher(entry.getKey()).matches()) {
      throw new UserError(
          entry.getValue().location(),
          "'%s' is not a finding identifier; use one that a campaign or a hunt printed, such as F-3f2a91c0"
              .formatted(entry.getKey()));
    }
    return entry.getKey();
  }

  private static String requireReason(
      YamlNode.Mapping content, Map.Entry<String, YamlNode.Entry> entry) {
    return content
        .text(entry.getKey())
        .map(YamlNode.Text::value)
        .orElseThrow(() ->
            new UserError(
                entry.getValue().location(),
                "give a reason for accepting %s; a reason that starts with # needs quotes"
                    .formatted(entry.getKey())));
  }
}
