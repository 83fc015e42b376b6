/**
 * The HTML reports: {@code report.html} for a run, and {@code compare.html} for a comparison. Each
 * is a single self-contained file that can be opened from disk.
 *
 * <p>A {@link dev.faultline.results.page.PageFile} combines a template, a stylesheet and scripts,
 * which are resources of this package, with the data that the scripts render. Java determines the
 * content, as records such as {@link dev.faultline.results.page.RunPageData}, and the scripts
 * determine the layout. Operations are stored as compressed columns ({@link
 * dev.faultline.results.page.OperationColumns}), so that a page with a million of them opens
 * quickly.
 *
 * <p>Output of the system under test is never interpreted as markup. The scripts create every
 * element by name and put strings into text nodes, and the page's Content Security Policy blocks
 * all other scripts and all connections.
 *
 * <p>Tested by {@code RunPageIT} and {@code ComparePageIT}.
 */
@NullMarked
package dev.faultline.results.page;

import org.jspecify.annotations.NullMarked;
