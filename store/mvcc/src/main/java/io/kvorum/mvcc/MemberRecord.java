package io.kvorum.mvcc;

import io.kvorum.model.Bytes;
import io.kvorum.model.WireReader;
import io.kvorum.mvcc.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The name, peer URLs and client URLs of a member.
 *
 * @param isVoteDue whether it was added as a voting member and is promoted once it has caught up; stays set after the promotion
 */
public record MemberRecord(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isVoteDue) {
    private static final int ID = 1;
    private static final int NAME = 2;
    private static final int PEER_URL = 3;
    private static final int CLIENT_URL = 4;
    /** The protobuf field number of {@code isVoteDue}, which etcd's message does not have. */
    private static final int VOTE_DUE = 16;

    public MemberRecord {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    public MemberRecord(long id, String name, List<String> peerUrls, List<String> clientUrls) {
        this(id, name, peerUrls, clientUrls, false);
    }

    /** This record, with unset fields taken from an earlier one. */
    public MemberRecord over(MemberRecord before) {
        boolean isNamed = !name.isEmpty();
        return new MemberRecord(
                id,
                isNamed ? name : before.name,
                peerUrls,
                isNamed ? clientUrls : before.clientUrls,
                isVoteDue || before.isVoteDue);
    }

    public static Bytes keyOf(long id) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(id).array());
    }

    /** Encodes the member as the protobuf message {@code Member} of etcd's API. */
    public Bytes encode() {
        WireWriter out = new WireWriter(128);
        out.number(ID, id);
        out.bytes(NAME, Bytes.utf8(name));
        peerUrls.forEach(url -> out.element(PEER_URL, Bytes.utf8(url)));
        clientUrls.forEach(url -> out.element(CLIENT_URL, Bytes.utf8(url)));
        if (isVoteDue) {
            out.number(VOTE_DUE, 1);
        }
        return out.toBytes();
    }

    public static MemberRecord decode(Bytes bytes) {
        long id = 0;
        String name = "";
        List<String> peerUrls = new ArrayList<>();
        List<String> clientUrls = new ArrayList<>();
        boolean isVoteDue = false;
        WireReader in = new WireReader(bytes);
        while (in.next()) {
            switch (in.field()) {
                case ID -> id = in.varint();
                case NAME -> name = in.bytes().utf8();
                case PEER_URL -> peerUrls.add(in.bytes().utf8());
                case CLIENT_URL -> clientUrls.add(in.bytes().utf8());
                case VOTE_DUE -> isVoteDue = in.varint() != 0;
                default -> in.skip();
            }
        }
        return new MemberRecord(id, name, peerUrls, clientUrls, isVoteDue);
    }
}
