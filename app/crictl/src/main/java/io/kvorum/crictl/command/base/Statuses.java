package io.kvorum.crictl.command.base;

import com.google.protobuf.MessageOrBuilder;
import io.kvorum.crictl.print.Documents;
import io.kvorum.crictl.print.HumanText;
import io.kvorum.crictl.print.Output;
import io.kvorum.crictl.print.ProtoTree;
import io.kvorum.crictl.session.Failure;
import io.kvorum.model.GoTemplate;
import java.io.PrintStream;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Collects the output of the inspect commands: one status is printed as an object, several as a list. */
public final class Statuses {
    /** The time shown for a container that has not started or not finished. */
    public static final Instant NEVER = Instant.parse("0001-01-01T00:00:00Z");

    private final List<ObjectNode> documents = new ArrayList<>();

    public static ObjectNode of(MessageOrBuilder status) {
        return ProtoTree.of(status);
    }

    public void add(ObjectNode status, Map<String, String> information) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.set("status", status);
        Documents.addInformation(document, information);
        documents.add(document);
    }

    void print(String template, PrintStream out) {
        try {
            documents.forEach(each -> out.println(GoTemplate.renderValues(template, templateValue(each))));
        } catch (IllegalArgumentException invalid) {
            throw new Failure(
                    "invalid template: %s; the bundled crictl supports only fields, as in {{.info.pid}}: use --output json and jq"
                            .formatted(invalid.getMessage()));
        }
    }

    private static Object templateValue(JsonNode node) {
        GoTemplate.Fields fields = name -> {
            JsonNode field = node.at("/" + name.replace("~", "~0").replace("/", "~1"));
            return field.isMissingNode() ? null : templateValue(field);
        };
        return node.isContainer() ? fields : node.asString();
    }

    void print(Output format, PrintStream out) {
        if (documents.size() == 1) {
            Documents.print(Documents.sorted(documents.getFirst()), format, out);
        } else if (!documents.isEmpty()) {
            ArrayNode all = JsonNodeFactory.instance.arrayNode();
            documents.forEach(each -> all.add(Documents.sorted(each)));
            Documents.print(all, format, out);
        }
    }

    public static String timestamp(long nanoseconds, ZoneId zone) {
        return HumanText.timestamp(HumanText.ofNanoseconds(nanoseconds), zone);
    }
}
