package dev.faultline.checkers.history;

/**
 * How a history was imported.
 *
 * @param layout the fields whose meaning was inferred, and those that were ignored; may be empty
 * @param startsEmpty whether its format implies an initially empty database
 * @param hasFractionalTimes whether its times were converted from seconds
 */
public record Origin(String layout, boolean startsEmpty, boolean hasFractionalTimes) {}
