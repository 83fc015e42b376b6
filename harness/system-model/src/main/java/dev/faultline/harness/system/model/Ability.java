package dev.faultline.harness.system.model;

/**
 * Something that only some systems or roles can do. Any module can define one. Implementations must
 * be immutable and thread-safe.
 *
 * <p>The loader of a system adds abilities to its description. A driver, or a system written in
 * Java, also gives its role the abilities whose interfaces it implements.
 */
public interface Ability {}
