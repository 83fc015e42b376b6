package dev.faultline.raft.tls;

import dev.faultline.raft.tls.TlsFile.TlsFileException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls for renewed certificates on a background thread. An unusable file is logged once and the
 * current certificate stays in use. A new certificate and key may briefly mismatch while they are
 * being replaced.
 */
public final class CertificateRenewal implements AutoCloseable {

  public static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(CertificateRenewal.class);

  private final List<Tls> ends;
  private final InstantSource clock;
  private final Map<Tls, String> reportedProblems = new HashMap<>();
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("certificate-renewal").factory());

  public CertificateRenewal(List<Tls> endpoints, InstantSource clock) {
    this.ends = List.copyOf(endpoints);
    this.clock = clock;
    var _ =
        executor.scheduleWithFixedDelay(
            this::renewIfChanged, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void renewIfChanged() {
    for (Tls endpoint : ends) {
      try {
        if (endpoint.renew(clock.instant())) {
          log.info("{} was renewed", endpoint);
        }
        reportedProblems.remove(endpoint);
      } catch (TlsFileException | RuntimeException e) {
        String problem = String.valueOf(e.getMessage());
        if (!problem.equals(reportedProblems.put(endpoint, problem))) {
          log.warn("the certificate in use is kept: {}", problem);
        }
      }
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
