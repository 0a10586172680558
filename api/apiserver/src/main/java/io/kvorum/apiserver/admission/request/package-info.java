/** The admission request and the plugin interface. */
@NullMarked
package io.kvorum.apiserver.admission.request;

import org.jspecify.annotations.NullMarked;
