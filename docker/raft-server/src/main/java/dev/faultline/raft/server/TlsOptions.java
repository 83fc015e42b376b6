package dev.faultline.raft.server;

import dev.faultline.raft.server.StartException.ConfigException;
import dev.faultline.raft.tls.Tls.TlsSettings;
import dev.faultline.raft.tls.TlsFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings for clients, peers and metrics; null settings mean plain TCP. The options have
 * the same meaning as in etcd, except that a certificate that conflicts with an address's scheme is
 * an error here, whereas etcd continues without the certificate.
 */
record TlsOptions(
    @Nullable TlsSettings clients, @Nullable TlsSettings peers, boolean metricsUseTls) {

  static final TlsOptions NONE = new TlsOptions(null, null, false);

  private static final String HTTPS_PREFIX = "https://";
  private static final String HTTP_PREFIX = "http://";

  static TlsOptions of(ServerOptions options) throws ConfigException {
    TlsSettings clients =
        settings(
            options,
            ServerOption.CERT_FILE,
            ServerOption.KEY_FILE,
            ServerOption.TRUSTED_CA_FILE,
            ServerOption.CLIENT_CERT_AUTH);
    TlsSettings peers =
        settings(
            options,
            ServerOption.PEER_CERT_FILE,
            ServerOption.PEER_KEY_FILE,
            ServerOption.PEER_TRUSTED_CA_FILE,
            ServerOption.PEER_CLIENT_CERT_AUTH);
    boolean metricsUseTls = options.text(ServerOption.LISTEN_METRICS).startsWith(HTTPS_PREFIX);
    if (metricsUseTls) {
      requireSchemeMatchesTls(
          options, ServerOption.LISTEN_METRICS, clients, ServerOption.CERT_FILE);
    }
    requireSchemeMatchesTls(options, ServerOption.LISTEN_CLIENT, clients, ServerOption.CERT_FILE);
    requireSchemeMatchesTls(options, ServerOption.LISTEN_PEER, peers, ServerOption.PEER_CERT_FILE);
    requireSchemeMatchesTls(
        options, ServerOption.INITIAL_CLUSTER, peers, ServerOption.PEER_CERT_FILE);
    return new TlsOptions(clients, peers, metricsUseTls);
  }

  private static @Nullable TlsSettings settings(
      ServerOptions options,
      ServerOption certificate,
      ServerOption key,
      ServerOption authorities,
      ServerOption clientAuth)
      throws ConfigException {
    TlsFile certificateFile = file(options, certificate);
    TlsFile keyFile = file(options, key);
    TlsFile authoritiesFile = file(options, authorities);
    boolean requiresClientAuth = options.isEnabled(clientAuth);
    if (certificateFile != null && keyFile != null) {
      return new TlsSettings(
          certificateFile, keyFile, authoritiesFile, requiresClientAuth || authoritiesFile != null);
    }
    if (certificateFile != null
        || keyFile != null
        || authoritiesFile != null
        || requiresClientAuth) {
      throw new ConfigException(
          "TLS needs both %s and %s; %s is missing"
              .formatted(
                  certificate.flag(),
                  key.flag(),
                  (certificateFile == null ? certificate : key).flag()));
    }
    return null;
  }

  private static @Nullable TlsFile file(ServerOptions options, ServerOption option) {
    String text = options.text(option);
    return text.isEmpty() ? null : new TlsFile(option.flag(), Path.of(text));
  }

  private static void requireSchemeMatchesTls(
      ServerOptions options,
      ServerOption addresses,
      @Nullable TlsSettings tls,
      ServerOption certificate)
      throws ConfigException {
    String text = options.text(addresses);
    if (tls == null && text.contains(HTTPS_PREFIX)) {
      throw new ConfigException(
          addresses.flag() + " says https://, which needs " + certificate.flag());
    }
    if (tls != null && text.contains(HTTP_PREFIX)) {
      throw new ConfigException(
          "%s uses http://, but %s is set; use https://, or remove the certificate"
              .formatted(addresses.flag(), certificate.flag()));
    }
  }
}
