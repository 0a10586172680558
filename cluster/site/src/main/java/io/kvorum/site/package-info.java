/** Upgrades and site settings: changes that reach one node at a time, and are reverted if the site gets worse. */
@NullMarked
package io.kvorum.site;

import org.jspecify.annotations.NullMarked;
