/** Admission by webhooks: what MutatingWebhookConfigurations and ValidatingWebhookConfigurations ask for. */
@NullMarked
package io.kvorum.apiserver.admission.webhook;

import org.jspecify.annotations.NullMarked;
