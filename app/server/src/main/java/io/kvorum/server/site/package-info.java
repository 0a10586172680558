/** Connects a node to its site: formation, site settings and upgrades. */
@NullMarked
package io.kvorum.server.site;

import org.jspecify.annotations.NullMarked;
