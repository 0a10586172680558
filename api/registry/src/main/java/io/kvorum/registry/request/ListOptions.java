package io.kvorum.registry.request;

import io.kvorum.apimachinery.selector.Selection;

/**
 * Options of a list.
 *
 * @param namespace empty for all
 * @param limit maximum number of objects; 0 for no limit
 * @param continuation the token of the previous page; empty for the first page
 * @param resourceVersion empty for the most recent, 0 for any, otherwise a revision
 * @param resourceVersionMatch empty, {@code NotOlderThan} or {@code Exact}
 */
public record ListOptions(
        String namespace,
        Selection selection,
        long limit,
        String continuation,
        String resourceVersion,
        String resourceVersionMatch) {
    public static final ListOptions ALL = new ListOptions("", Selection.EVERYTHING, 0, "", "", "");

    public ListOptions in(String other) {
        return new ListOptions(other, selection, limit, continuation, resourceVersion, resourceVersionMatch);
    }

    public ListOptions page(long size, String token) {
        return new ListOptions(namespace, selection, size, token, resourceVersion, resourceVersionMatch);
    }

    public ListOptions at(String revision, String match) {
        return new ListOptions(namespace, selection, limit, continuation, revision, match);
    }

    public ListOptions selecting(Selection other) {
        return new ListOptions(namespace, other, limit, continuation, resourceVersion, resourceVersionMatch);
    }
}
