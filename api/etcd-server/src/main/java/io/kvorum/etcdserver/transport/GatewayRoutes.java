package io.kvorum.etcdserver.transport;

import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Maps the paths of etcd's JSON gateway to gRPC methods. Immutable. */
final class GatewayRoutes {
    /** Each row has a directory and its {@code name=Method} pairs. A method's name is unique among all services. */
    private static final String TABLE = """
            kv/ range=Range put=Put deleterange=DeleteRange txn=Txn compaction=Compact
            / watch=Watch
            lease/ grant=LeaseGrant revoke=LeaseRevoke keepalive=LeaseKeepAlive timetolive=LeaseTimeToLive leases=LeaseLeases
            kv/lease/ revoke=LeaseRevoke timetolive=LeaseTimeToLive leases=LeaseLeases
            cluster/member/ add=MemberAdd remove=MemberRemove update=MemberUpdate list=MemberList promote=MemberPromote
            maintenance/ alarm=Alarm status=Status defragment=Defragment hash=Hash hashkv=HashKV snapshot=Snapshot
            maintenance/ transfer-leadership=MoveLeader downgrade=Downgrade
            auth/ enable=AuthEnable disable=AuthDisable status=AuthStatus authenticate=Authenticate
            auth/user/ add=UserAdd get=UserGet list=UserList delete=UserDelete changepw=UserChangePassword
            auth/user/ grant=UserGrantRole revoke=UserRevokeRole
            auth/role/ add=RoleAdd get=RoleGet list=RoleList delete=RoleDelete grant=RoleGrantPermission revoke=RoleRevokePermission
            lock/ lock=Lock unlock=Unlock
            election/ campaign=Campaign proclaim=Proclaim leader=Leader observe=Observe resign=Resign
            """;

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    GatewayRoutes(List<ServerServiceDefinition> services, List<ServerInterceptor> interceptors) {
        Map<String, ServerMethodDefinition<?, ?>> byName = new HashMap<>();
        services.stream()
                .flatMap(service -> ServerInterceptors.intercept(service, interceptors).getMethods().stream())
                .forEach(method -> byName.put(method.getMethodDescriptor().getBareMethodName(), method));
        TABLE.lines().map(row -> List.of(row.split(" "))).forEach(row -> {
            for (String pair : row.subList(1, row.size())) {
                String[] parts = pair.split("=", 2);
                Optional.ofNullable(byName.get(parts[1]))
                        .ifPresent(method -> methods.put(row.getFirst().replaceFirst("^/", "") + parts[0], method));
            }
        });
    }

    Optional<ServerMethodDefinition<?, ?>> find(String path) {
        return path.matches("/v3(beta)?/.*")
                ? Optional.ofNullable(methods.get(path.substring(path.indexOf('/', 1) + 1)))
                : Optional.empty();
    }
}
