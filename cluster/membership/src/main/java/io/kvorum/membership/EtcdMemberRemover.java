package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.raft.MemberId;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes members of the embedded etcd while this server is the leader. Not thread-safe. */
record EtcdMemberRemover(EmbeddedStore store) implements MemberRemoval.Departure {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdMemberRemover.class);

    @Override
    public boolean isDone(String name, String node) {
        Optional<ClusterMember> member = store.members().all().stream()
                .filter(one -> !name.isEmpty() && one.name().equals(name))
                .findFirst();
        if (member.isEmpty()) {
            return true;
        }
        MemberId id = member.get().id();
        if (id.equals(store.maintenance().self())) {
            return !isHandedOn(id, node);
        }
        store.members().remove(id);
        LOG.atWarn()
                .addKeyValue("node", node)
                .addKeyValue("member", id)
                .log("removed the etcd member of a deleted node");
        return true;
    }

    /**
     * Returns true if the removal of this server's member is left to the next leader. The leader does not remove itself, unless there is
     * no other member.
     */
    private boolean isHandedOn(MemberId self, String node) {
        Optional<ClusterMember> next = store.members().all().stream()
                .filter(one -> !one.id().equals(self) && !one.isLearner() && !one.isWitness())
                .findFirst();
        if (next.isEmpty()) {
            LOG.atWarn().addKeyValue("node", node).addKeyValue("member", self).log("not removing the only etcd member");
            return false;
        }
        store.maintenance().moveLeader(next.get().id());
        return true;
    }
}
