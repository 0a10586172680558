/** CA rotation, certificate renewal and join tokens. */
@NullMarked
package io.kvorum.certificates;

import org.jspecify.annotations.NullMarked;
