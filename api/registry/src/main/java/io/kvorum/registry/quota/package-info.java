/** ResourceQuota enforcement and usage calculation. */
@NullMarked
package io.kvorum.registry.quota;

import org.jspecify.annotations.NullMarked;
