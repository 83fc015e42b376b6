package dev.faultline.raft.tls;

import com.google.common.primitives.Bytes;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Issues X.509 certificates (RFC 5280) for a test cluster. Its private key is never stored. Each
 * certificate is valid for both client and server authentication.
 */
public final class CertificateAuthority {

  private static final byte[] SIGNATURE_ALGORITHM =
      Der.sequence(Der.objectIdentifier("2a8648ce3d040302")); // ecdsa-with-SHA256

  private static final byte[] SERVER_AND_CLIENT_AUTH =
      extension(
          "551d25", // extended key usage: serverAuth and clientAuth
          false,
          Der.sequence(
              Der.objectIdentifier("2b06010505070301"), Der.objectIdentifier("2b06010505070302")));

  private static final int SERIAL_BITS = 63;
  private static final int KEY_ID_BYTES = 20;

  /** The size of the uncompressed curve point at the end of an encoded public key. */
  private static final int POINT_BYTES = 65;

  private static final int ED25519_POINT_BYTES = 32;

  /** The first year that must be encoded with four digits, as GeneralizedTime. */
  private static final int FIRST_GENERALIZED_TIME_YEAR = 2050;

  private final String name;
  private final Instant from;
  private final Instant notAfter;
  private final Function<String, SecureRandom> randomForSubject;
  private final KeyPair keys;
  private final X509Certificate certificate;

  private CertificateAuthority(
      String name,
      Instant notBefore,
      Instant notAfter,
      Function<String, SecureRandom> randomForSubject)
      throws GeneralSecurityException {
    this.name = name;
    this.from = notBefore;
    this.notAfter = notAfter;
    this.randomForSubject = randomForSubject;
    SecureRandom random = randomForSubject.apply(name);
    this.keys = newKeys(random);
    this.certificate =
        sign(
            random,
            name,
            keys.getPublic(),
            extension("551d13", true, Der.sequence(Der.TRUE)), // basic constraints: CA
            keyUsage(1, 0b110)); // keyCertSign and cRLSign
  }

  public static CertificateAuthority create(String name, Instant notBefore, Instant notAfter) {
    SecureRandom random = new SecureRandom();
    return create(name, notBefore, notAfter, _ -> random);
  }

  /**
   * Creates an authority that takes the key, serial number and signature of each certificate from
   * the generator that {@code randomForSubject} returns for its subject.
   */
  public static CertificateAuthority create(
      String name,
      Instant notBefore,
      Instant notAfter,
      Function<String, SecureRandom> randomForSubject) {
    try {
      return new CertificateAuthority(name, notBefore, notAfter, randomForSubject);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public Identity issue(String subject, Collection<InetAddress> addresses) {
    try {
      SecureRandom random = randomForSubject.apply(subject);
      return issue(random, subject, newKeys(random), addresses);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  private Identity issue(
      SecureRandom random, String subject, KeyPair subjectKeys, Collection<InetAddress> addresses)
      throws GeneralSecurityException {
    byte[] signatureUsage = keyUsage(7, 0x80);
    byte[][] names =
        addresses.stream()
            .map(address -> Der.encode(Der.CONTEXT_PRIMITIVE | 7, address.getAddress()))
            .toArray(byte[][]::new);
    byte[] subjectAltNames = // subject alternative names, omitted if empty
        addresses.isEmpty() ? new byte[0] : extension("551d11", false, Der.sequence(names));
    X509Certificate signed =
        sign(
            random,
            subject,
            subjectKeys.getPublic(),
            signatureUsage,
            SERVER_AND_CLIENT_AUTH,
            subjectAltNames);
    return new Identity(subjectKeys.getPrivate(), List.of(signed));
  }

  /** Issues a certificate without addresses for an Ed25519 key, which signs deterministically. */
  public Identity issueEd25519(String subject) {
    try {
      SecureRandom random = randomForSubject.apply(subject);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
      generator.initialize(NamedParameterSpec.ED25519, random);
      return issue(random, subject, generator.generateKeyPair(), List.of());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  private static KeyPair newKeys(SecureRandom random) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), random);
    return generator.generateKeyPair();
  }

  private static byte[] keyUsage(int unusedBits, int bits) {
    return extension("551d0f", true, Der.bitString(unusedBits, new byte[] {(byte) bits}));
  }

  private static byte[] extension(String oidHex, boolean critical, byte[] value) {
    byte[] wrapped = Der.encode(Der.OCTET_STRING, value);
    return Der.sequence(Der.objectIdentifier(oidHex), critical ? Der.TRUE : new byte[0], wrapped);
  }

  private X509Certificate sign(
      SecureRandom random, String subject, PublicKey subjectKey, byte[]... extensions)
      throws GeneralSecurityException {
    byte[] contents =
        Der.sequence(
            Der.encode(
                Der.CONTEXT_CONSTRUCTED, Der.encode(Der.INTEGER, new byte[] {2})), // version 3
            Der.encode(Der.INTEGER, new BigInteger(SERIAL_BITS, random).toByteArray()),
            SIGNATURE_ALGORITHM,
            encodeCommonName(name),
            Der.sequence(encodeTime(from), encodeTime(notAfter)),
            encodeCommonName(subject),
            subjectKey.getEncoded(),
            Der.encode(
                Der.CONTEXT_CONSTRUCTED | 3,
                Der.sequence(
                    Bytes.concat(extensions),
                    // subject and authority key identifiers
                    extension("551d0e", false, Der.encode(Der.OCTET_STRING, keyId(subjectKey))),
                    extension(
                        "551d23",
                        false,
                        Der.sequence(
                            Der.encode(Der.CONTEXT_PRIMITIVE, keyId(keys.getPublic())))))));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate(), random);
    signature.update(contents);
    return Identity.certificate(
        Der.sequence(contents, SIGNATURE_ALGORITHM, Der.bitString(0, signature.sign())));
  }

  /** Computes a key identifier by method 1 of RFC 7093. */
  private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
    byte[] encoded = key.getEncoded();
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    int length = key instanceof EdECPublicKey ? ED25519_POINT_BYTES : POINT_BYTES;
    digest.update(encoded, encoded.length - length, length);
    return Arrays.copyOf(digest.digest(), KEY_ID_BYTES);
  }

  private static byte[] encodeCommonName(String name) {
    byte[] text = Der.encode(Der.UTF8_STRING, name.getBytes(StandardCharsets.UTF_8));
    return Der.sequence(Der.encode(Der.SET, Der.sequence(Der.objectIdentifier("550403"), text)));
  }

  private static byte[] encodeTime(Instant time) {
    OffsetDateTime utc = time.atOffset(ZoneOffset.UTC);
    boolean usesUtcTime = utc.getYear() < FIRST_GENERALIZED_TIME_YEAR;
    String pattern = usesUtcTime ? "yyMMddHHmmss'Z'" : "yyyyMMddHHmmss'Z'";
    return Der.encode(
        usesUtcTime ? Der.UTC_TIME : Der.GENERALIZED_TIME,
        utc.format(DateTimeFormatter.ofPattern(pattern)).getBytes(StandardCharsets.US_ASCII));
  }
}
