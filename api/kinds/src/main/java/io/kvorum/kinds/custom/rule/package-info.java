/** The CEL rules of custom resource schemas ({@code x-kubernetes-validations}). */
@NullMarked
package io.kvorum.kinds.custom.rule;

import org.jspecify.annotations.NullMarked;
