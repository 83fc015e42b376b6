/**
 * A web server for browsing stored results. It lists the runs and campaigns in a directory,
 * compares runs, serves their reports, and offers each run as a ZIP archive.
 *
 * <p>It listens only on 127.0.0.1, answers only requests addressed to that host, and serves nothing
 * outside its directory. The pages that it generates have no scripts. Every request reflects the
 * current files, so the server can stay running while runs are in progress.
 *
 * <p>Tested by {@code RunServerTest}.
 */
@NullMarked
package dev.faultline.results.web;

import org.jspecify.annotations.NullMarked;
