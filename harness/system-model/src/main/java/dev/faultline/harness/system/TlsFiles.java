package dev.faultline.harness.system;

/**
 * The paths of a node's TLS files, as the node sees them. All are in PEM format. One certificate is
 * used with both clients and peers, for incoming and outgoing connections. The node must reject any
 * client or peer without a certificate signed by the same authority.
 *
 * @param certificate the node's certificate
 * @param key its private key, in PKCS #8
 * @param authority the certificate authority's certificate
 */
public record TlsFiles(String certificate, String key, String authority) {

  private static final String CERTIFICATE = "node.crt";
  private static final String KEY = "node.key";
  private static final String AUTHORITY = "ca.crt";

  /** Returns the files in {@code directory}, with their standard names. */
  public static TlsFiles in(String directory) {
    return new TlsFiles(
        directory + "/" + CERTIFICATE, directory + "/" + KEY, directory + "/" + AUTHORITY);
  }
}
