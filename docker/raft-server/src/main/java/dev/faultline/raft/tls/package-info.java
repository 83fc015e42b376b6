/**
 * TLS for the server: loads PEM files, validates them on loading, and reloads them when they are
 * renewed.
 *
 * <p><b>Problem.</b> TLS is easy to misconfigure: a key belongs to another certificate, a file is
 * not readable by the server's user, or a certificate has just expired. The JDK reports such errors
 * only when a client connects, and with obscure messages. It also expects key stores, whereas etcd
 * users have PEM files.
 *
 * <p><b>Design.</b> {@link dev.faultline.raft.tls.Tls#open} reads and validates all files of one
 * endpoint, and reports errors with the file and option concerned. The returned object creates SSL
 * engines for connections. It rereads the certificate and key while the server runs, so that
 * renewed ones are presented to the next client.
 *
 * <p>{@link dev.faultline.raft.tls.CertificateAuthority} issues certificates for test clusters. The
 * JDK can create signatures, but has no public API for building a certificate.
 *
 * <p>Tested by {@code TlsTest} and {@code PeerTlsTest}.
 */
@NullMarked
package dev.faultline.raft.tls;

import org.jspecify.annotations.NullMarked;
