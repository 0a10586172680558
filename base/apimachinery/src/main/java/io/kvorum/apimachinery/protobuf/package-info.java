/** The Kubernetes protobuf codec, driven by tables that the build generates from upstream's descriptors. */
@NullMarked
package io.kvorum.apimachinery.protobuf;

import org.jspecify.annotations.NullMarked;
