package dev.faultline.raft.tls;

import dev.faultline.raft.tls.TlsFile.PemBlock;
import dev.faultline.raft.tls.TlsFile.TlsFileException;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The credentials of a TLS endpoint: a private key and its certificate chain. */
public record Identity(PrivateKey key, List<X509Certificate> chain) {

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String PRIVATE_KEY = "PRIVATE KEY";

  public Identity {
    chain = List.copyOf(chain);
  }

  static Identity read(TlsFile certificateFile, TlsFile keyFile, Instant now)
      throws TlsFileException {
    List<X509Certificate> chain = certificates(certificateFile);
    requireWithinValidityPeriod(chain.getFirst(), certificateFile, now);
    PublicKey publicKey = chain.getFirst().getPublicKey();
    PrivateKey key = privateKey(keyFile, publicKey);
    if (!isKeyPair(key, publicKey)) {
      throw keyFile.error("not the key of the certificate in " + certificateFile);
    }
    return new Identity(key, chain);
  }

  static List<X509Certificate> certificates(TlsFile file) throws TlsFileException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (PemBlock block : file.read()) {
      if (block.label().equals(CERTIFICATE)) {
        certificates.add(certificate(file, block.bytes()));
      }
    }
    if (certificates.isEmpty()) {
      throw file.error("no certificate in it; it has to be in PEM, with BEGIN CERTIFICATE");
    }
    return certificates;
  }

  private static X509Certificate certificate(TlsFile file, byte[] bytes) throws TlsFileException {
    try {
      return certificate(bytes);
    } catch (CertificateException e) {
      throw file.error("a certificate in it is damaged: " + e.getMessage());
    }
  }

  static X509Certificate certificate(byte[] bytes) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(bytes));
  }

  static void requireWithinValidityPeriod(X509Certificate certificate, TlsFile file, Instant now)
      throws TlsFileException {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw file.error("expired at " + until + "; renew it, or look at this machine's clock");
    }
    if (now.isBefore(from)) {
      throw file.error("not valid before " + from + "; look at this machine's clock");
    }
  }

  private static PrivateKey privateKey(TlsFile file, PublicKey publicKey) throws TlsFileException {
    Optional<PemBlock> found =
        file.read().stream().filter(block -> block.label().endsWith(PRIVATE_KEY)).findFirst();
    if (found.isEmpty()) {
      throw file.error("no private key in it; it has to be in PEM, with BEGIN PRIVATE KEY");
    }
    PemBlock block = found.get();
    if (block.label().startsWith("ENCRYPTED")) {
      throw file.error(
          "encrypted; write the key without a passphrase: openssl pkey -in FILE -out OTHER");
    }
    try {
      byte[] bytes = block.label().equals(PRIVATE_KEY) ? block.bytes() : toPkcs8(block, publicKey);
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(bytes));
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      throw file.error("no key of the kind that its certificate has, " + publicKey.getAlgorithm());
    }
  }

  /**
   * Converts a PKCS #1 (RSA) or SEC 1 (EC) key, as written by older tools, to PKCS #8, the only
   * format that the JDK reads. It prefixes the key bytes with the algorithm identifier from the
   * certificate.
   */
  private static byte[] toPkcs8(PemBlock block, PublicKey publicKey) {
    byte[] key = publicKey.getEncoded();
    // Skip the outer length, in short or long form. The algorithm's length has the short form for
    // RSA and EC. For DSA it does not, and this fails.
    int start = key[1] < 0 ? 2 + (key[1] & 0x7f) : 2;
    byte[] algorithm = Arrays.copyOfRange(key, start, start + 2 + key[start + 1]);
    byte[] version = Der.encode(Der.INTEGER, new byte[1]);
    return Der.sequence(version, algorithm, Der.encode(Der.OCTET_STRING, block.bytes()));
  }

  private static boolean isKeyPair(PrivateKey key, PublicKey publicKey) {
    byte[] testData = publicKey.getEncoded();
    try {
      Signature signature = Signature.getInstance(signatureAlgorithm(key));
      signature.initSign(key);
      signature.update(testData);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(testData);
      return signature.verify(signed);
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  private static String signatureAlgorithm(PrivateKey key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
  }

  public String certificatePem() {
    return chain.stream().map(Identity::pem).collect(Collectors.joining());
  }

  public String keyPem() {
    return new PemBlock(PRIVATE_KEY, key.getEncoded()).text();
  }

  public static String pem(X509Certificate certificate) {
    try {
      return new PemBlock(CERTIFICATE, certificate.getEncoded()).text();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException(e);
    }
  }
}
