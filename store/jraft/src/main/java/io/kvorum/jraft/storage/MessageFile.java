package io.kvorum.jraft.storage;

import com.alipay.sofa.jraft.util.Bits;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.kvorum.files.FileDamage;
import io.kvorum.raft.MemberDamaged;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Reads a protobuf message that JRaft stored as its type name and its bytes, each preceded by a length. JRaft's own reader allocates
 * whatever a damaged length specifies. Stateless.
 */
final class MessageFile {
    /** The field in which Kvorum adds a checksum to a message. JRaft ignores it, and a file without it is valid. */
    private static final int CHECKSUM_FIELD = 15;

    private MessageFile() {}

    /** @throws MemberDamaged if the file is missing or malformed */
    static <T extends Message> T read(Path file, Parser<T> parser) {
        ByteBuffer bytes = ByteBuffer.wrap(FileDamage.read(file));
        if (!bytes.hasRemaining()) {
            throw new MemberDamaged(file, "it is missing or empty");
        }
        try {
            String type = StandardCharsets.UTF_8.decode(part(bytes)).toString();
            T message = parser.parseFrom(part(bytes));
            if (bytes.hasRemaining()
                    || !type.equals(message.getDescriptorForType().getFullName())) {
                throw new MemberDamaged(file, "it has an invalid header");
            }
            return message;
        } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new MemberDamaged(file, "it is truncated or malformed", e);
        }
    }

    private static ByteBuffer part(ByteBuffer bytes) {
        byte[] prefix = new byte[Integer.BYTES];
        bytes.get(prefix);
        int length = Bits.getInt(prefix, 0);
        ByteBuffer part = bytes.slice(bytes.position(), length);
        bytes.position(bytes.position() + length);
        return part;
    }

    /** Returns the additional fields that store the checksum of the content. */
    static UnknownFieldSet checksum(byte[] content) {
        var crc = new CRC32C();
        crc.update(content);
        var field = UnknownFieldSet.Field.newBuilder()
                .addFixed32((int) crc.getValue())
                .build();
        return UnknownFieldSet.newBuilder().addField(CHECKSUM_FIELD, field).build();
    }

    /** @throws MemberDamaged if the message has additional fields other than this checksum */
    static void verify(Path file, Message message, UnknownFieldSet checksum) {
        UnknownFieldSet found = message.getUnknownFields();
        if (!found.asMap().isEmpty() && !found.equals(checksum)) {
            throw new MemberDamaged(file, "its checksum is wrong");
        }
    }
}
