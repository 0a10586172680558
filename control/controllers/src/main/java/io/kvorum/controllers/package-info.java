/** The building blocks that all controllers share. Each controller has a subpackage, and {@code manager} starts them. */
@NullMarked
package io.kvorum.controllers;

import org.jspecify.annotations.NullMarked;
