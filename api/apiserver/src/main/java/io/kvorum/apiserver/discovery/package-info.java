/** Discovery, OpenAPI, version and health endpoints. */
@NullMarked
package io.kvorum.apiserver.discovery;

import org.jspecify.annotations.NullMarked;
