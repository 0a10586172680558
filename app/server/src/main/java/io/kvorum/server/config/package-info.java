/** Declares the options, and converts flags, files and environment variables to one tree of records or one list of errors. */
@NullMarked
package io.kvorum.server.config;

import org.jspecify.annotations.NullMarked;
