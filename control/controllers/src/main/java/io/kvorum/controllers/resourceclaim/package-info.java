/** Creates ResourceClaims from templates, and releases them when their pods finish. */
@NullMarked
package io.kvorum.controllers.resourceclaim;

import org.jspecify.annotations.NullMarked;
