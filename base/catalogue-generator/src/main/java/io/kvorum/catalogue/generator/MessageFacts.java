package io.kvorum.catalogue.generator;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.kubernetes.client.proto.Meta;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The protobuf messages that {@code messages.txt} defines because client-java-proto lacks them. */
final class MessageFacts {
    private static final String REPEATED = "[]";
    private static final Map<String, FieldDescriptorProto.Type> SCALARS = Map.of(
            "string",
            FieldDescriptorProto.Type.TYPE_STRING,
            "bool",
            FieldDescriptorProto.Type.TYPE_BOOL,
            "int32",
            FieldDescriptorProto.Type.TYPE_INT32,
            "bytes",
            FieldDescriptorProto.Type.TYPE_BYTES);

    private MessageFacts() {}

    static List<Descriptor> read(List<String> lines) {
        Map<String, FileDescriptorProto.Builder> packages = new LinkedHashMap<>();
        DescriptorProto.Builder message = null;
        for (String line : lines) {
            String[] words = line.strip().split(" ");
            if (!line.startsWith(" ")) {
                int dot = line.lastIndexOf('.');
                String name = line.substring(0, dot);
                message = packages.computeIfAbsent(name, MessageFacts::file)
                        .addMessageTypeBuilder()
                        .setName(line.substring(dot + 1));
            } else if (message == null || words.length != 3) {
                throw new IllegalStateException("expected a field number, name and type under a message, got: " + line);
            } else {
                message.addField(field(Integer.parseInt(words[0]), words[1], words[2]));
            }
        }
        List<Descriptor> messages = new ArrayList<>();
        packages.values().forEach(file -> messages.addAll(linked(file.build()).getMessageTypes()));
        return messages;
    }

    private static FileDescriptorProto.Builder file(String name) {
        return FileDescriptorProto.newBuilder()
                .setName(name)
                .setPackage(name)
                .addDependency(Meta.getDescriptor().getName());
    }

    private static FieldDescriptorProto field(int number, String name, String text) {
        boolean isRepeated = text.startsWith(REPEATED);
        String type = isRepeated ? text.substring(REPEATED.length()) : text;
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setNumber(number)
                .setName(name)
                .setLabel(
                        isRepeated
                                ? FieldDescriptorProto.Label.LABEL_REPEATED
                                : FieldDescriptorProto.Label.LABEL_OPTIONAL);
        FieldDescriptorProto.Type scalar = SCALARS.get(type);
        return scalar == null
                ? field.setTypeName(type.contains(".") ? "." + type : type).build()
                : field.setType(scalar).build();
    }

    private static FileDescriptor linked(FileDescriptorProto file) {
        try {
            return FileDescriptor.buildFrom(file, new FileDescriptor[] {Meta.getDescriptor()});
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("the message definitions are inconsistent: " + e.getMessage(), e);
        }
    }
}
