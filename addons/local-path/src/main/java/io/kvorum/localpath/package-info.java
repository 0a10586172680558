/** K3s's packaged component {@code local-storage}: the default class {@code local-path}, and who makes and removes its volumes. */
@NullMarked
package io.kvorum.localpath;

import org.jspecify.annotations.NullMarked;
