/** Installs a release on this host, for the install script and for upgrade Plans. */
@NullMarked
package io.kvorum.site.install;

import org.jspecify.annotations.NullMarked;
