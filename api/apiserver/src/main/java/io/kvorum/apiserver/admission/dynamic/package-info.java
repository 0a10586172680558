/** Request matching and conversion, shared by admission webhooks and admission policies. */
@NullMarked
package io.kvorum.apiserver.admission.dynamic;

import org.jspecify.annotations.NullMarked;
