/** The API load under which the build trains the server's AOT cache. */
@NullMarked
package io.kvorum.cli.training;

import org.jspecify.annotations.NullMarked;
