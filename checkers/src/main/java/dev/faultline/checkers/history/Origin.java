package dev.faultline.checkers.history;

/**
 * How a history was imported.
 *
 * @param layout the fields that were ignored, and a unit of time that was inferred; may be empty
 * @param startsEmpty whether its file states that the database was empty
 * @param hasFractionalTimes whether its times were converted to nanoseconds from a known unit
 */
public record Origin(String layout, boolean startsEmpty, boolean hasFractionalTimes) {}
