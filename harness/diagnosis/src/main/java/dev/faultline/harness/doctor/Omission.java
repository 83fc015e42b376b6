package dev.faultline.harness.doctor;

/**
 * Something that the runs of a system leave out.
 *
 * @param subject the property that is not checked, or the fault that is not injected
 * @param remedy what would enable it, usually a line of the system file
 */
public record Omission(String subject, String remedy) {}
