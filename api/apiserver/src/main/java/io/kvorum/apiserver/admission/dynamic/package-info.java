/** What webhooks and admission policies have in common: whom a request concerns, and how a request looks to them. */
@NullMarked
package io.kvorum.apiserver.admission.dynamic;

import org.jspecify.annotations.NullMarked;
