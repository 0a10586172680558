package io.kvorum.e2e.damage;

import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * One damage to one file.
 *
 * @param file the absolute path on the host
 */
record Case(String file, Damage damage) {
    private static final Pattern GENERATED = Pattern.compile("[0-9a-f][0-9a-f-]{15,}|(?<![a-z])\\d+");

    /** The path without IDs and counters, which differ between runs. The digests of image blobs do not. */
    static String generalize(String file) {
        return file.contains("/blobs/") ? file : GENERATED.matcher(file).replaceAll("*");
    }

    /** A random number that does not depend on which other files exist. */
    long random(long seed) {
        return new SplittableRandom(seed + (generalize(file) + damage).hashCode()).nextLong();
    }

    @Override
    public String toString() {
        return damage + " " + file;
    }
}
