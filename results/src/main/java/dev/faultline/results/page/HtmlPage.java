package dev.faultline.results.page;

import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.ResourceText;
import java.util.List;
import java.util.Locale;

/**
 * Writes a self-contained HTML page without scripts, for overviews of many runs. After
 * construction, its {@code main} element is open.
 */
public final class HtmlPage extends MarkupWriter {

  /**
   * The Content Security Policy. It blocks scripts and external resources, because a system's
   * responses may contain markup.
   */
  private static final String POLICY =
      "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'";

  public HtmlPage(String title) {
    super("<!doctype html>");
    open("html", "lang", "en").open("head");
    emptyElement("meta", "charset", "utf-8");
    emptyElement("meta", "name", "viewport", "content", "width=device-width, initial-scale=1");
    emptyElement("meta", "http-equiv", "Content-Security-Policy", "content", POLICY);
    leaf("title", title + " – Faultline");
    leaf("style", ResourceText.read(HtmlPage.class, "pages.css")).close();
    open("body").open("main");
  }

  /** Writes a verdict with its symbol, so that no information depends on colour alone. */
  public void verdict(String verdict) {
    String mark = verdict.equals("VALID") ? "✓" : verdict.equals("INVALID") ? "✕" : "?";
    String cssClass = mark.equals("?") ? "unknown" : verdict.toLowerCase(Locale.ROOT);
    open("p", "class", "verdict " + cssClass)
        .leaf("span", mark, "aria-hidden", "true")
        .text(" " + verdict)
        .close();
  }

  /** Writes a de-emphasized note. */
  public void note(String text) {
    leaf("p", text, "class", "soft");
  }

  /** Writes a table of plain text. */
  public void table(List<String> headers, List<List<String>> rows) {
    open("div", "class", "wide").open("table").open("tr");
    headers.forEach(header -> leaf("th", header));
    close();
    for (List<String> row : rows) {
      open("tr");
      row.forEach(cell -> leaf("td", cell));
      close();
    }
    close().close();
  }
}
