package io.kvorum.apimachinery.codec;

import java.util.HashMap;
import java.util.Map;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.parser.Parser;

/**
 * Counts the values and the depth of each YAML document while it is parsed, before nodes are built for it, and rejects a collection that
 * contains itself. Not thread-safe.
 */
final class BoundedYamlParser implements Parser {
    private final Parser parser;
    private final Limits limits;
    /** The depth of each collection that has an anchor and has not ended yet. */
    private final Map<Anchor, Integer> openAnchors = new HashMap<>();

    private int nodes;
    private int depth;

    BoundedYamlParser(Parser parser, Limits limits) {
        this.parser = parser;
        this.limits = limits;
    }

    static Document.Unreadable exceeded(Limits limits) {
        return new Document.Unreadable(
                "error converting YAML to JSON: document is too deep or too large (limits: %d levels, %d values, %d bytes)"
                        .formatted(limits.maxDepth(), limits.maxValues(), limits.maxBytes()));
    }

    /** Keys are nodes too, so they count as values here. */
    @Override
    public Event next() {
        Event event = parser.next();
        if (event instanceof DocumentStartEvent) {
            nodes = 0;
        } else if (event instanceof CollectionStartEvent) {
            depth++;
        } else if (event instanceof CollectionEndEvent) {
            openAnchors.values().remove(depth--);
        }
        if (depth > limits.maxDepth() || (event instanceof NodeEvent && ++nodes > limits.maxValues())) {
            throw exceeded(limits);
        }
        if (event instanceof NodeEvent node) {
            node.getAnchor().ifPresent(anchor -> trackAnchor(node, anchor));
        }
        return event;
    }

    /** The library would never finish merging a mapping into itself. */
    private void trackAnchor(NodeEvent node, Anchor anchor) {
        if (openAnchors.remove(anchor) != null && node instanceof AliasEvent) {
            throw new Document.Unreadable(
                    "error converting YAML to JSON: anchor '%s' value contains itself".formatted(anchor.getValue()));
        }
        if (node instanceof CollectionStartEvent) {
            openAnchors.put(anchor, depth);
        }
    }

    @Override
    public boolean checkEvent(Event.ID choice) {
        return parser.checkEvent(choice);
    }

    @Override
    public Event peekEvent() {
        return parser.peekEvent();
    }

    @Override
    public boolean hasNext() {
        return parser.hasNext();
    }
}
