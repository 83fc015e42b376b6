package dev.faultline.harness.system.driver;

/**
 * A value from an HTTP response.
 *
 * @param isString false for a JSON number or boolean, which is sent back without quotes
 */
record CapturedValue(String text, boolean isString) {}
