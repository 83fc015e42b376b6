package dev.faultline.harness.compose;

/**
 * A secret or config that is written into a container before it starts.
 *
 * @param target the absolute path inside the container
 * @param mode the permission bits
 */
public record ServiceFile(String target, String content, int uid, int gid, int mode) {}
