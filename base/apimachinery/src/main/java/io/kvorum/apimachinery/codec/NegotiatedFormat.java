package io.kvorum.apimachinery.codec;

/**
 * The result of content negotiation for a response.
 *
 * @param metaVersion of meta.k8s.io for a table or metadata: {@code v1} or {@code v1beta1}; empty for the object itself
 * @param isPretty whether the client requested indented JSON
 */
public record NegotiatedFormat(
        Encoding encoding, Representation representation, String metaVersion, boolean isPretty) {}
