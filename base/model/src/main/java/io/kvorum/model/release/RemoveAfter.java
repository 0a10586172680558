package io.kvorum.model.release;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks code that only an upgrade from the previous release, or a rollback to it, needs. An architecture test fails once {@link
 * ReleaseWindow#CURRENT} has passed the release.
 */
@Retention(RetentionPolicy.SOURCE)
public @interface RemoveAfter {
    /** The last release that contains the code, such as {@code 1.2}. */
    String value();
}
