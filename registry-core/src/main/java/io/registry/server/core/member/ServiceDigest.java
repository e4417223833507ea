package io.registry.server.core.member;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.registry.api.model.ServiceKey;
import io.registry.distro.model.DistroRecord;
import io.registry.server.core.client.ClientData;
import io.registry.server.core.client.InstanceBytes;
import io.registry.server.core.client.Publication;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;

/**
 * A hash of a service's ephemeral records, for comparison between members. It covers publishers, their owners and the
 * bytes of every instance, but not versions.
 *
 * @param hex 64 hexadecimal digits; equal in every process for equal records
 */
public record ServiceDigest(String hex, int instances, int publishers) {

    private static final Comparator<DistroRecord<ClientData>> BY_CLIENT = Comparator.comparing(DistroRecord::client);

    /**
     * Takes time linear in the service's size.
     *
     * @param records one per client, in any order; those without instances of the service are ignored
     */
    public static ServiceDigest of(ServiceKey service, List<DistroRecord<ClientData>> records) {
        Hasher sum = Hashing.sha256().newHasher();
        int instances = 0;
        int publishers = 0;
        for (DistroRecord<ClientData> record :
                records.stream().sorted(BY_CLIENT).toList()) {
            ClientData data = record.data();
            Publication publication = data == null ? null : data.about(service);
            if (publication == null) {
                continue;
            }
            publishers++;
            instances += publication.size();
            add(sum, record.client().value().getBytes(StandardCharsets.UTF_8));
            add(sum, record.owner().value().getBytes(StandardCharsets.UTF_8));
            add(sum, publication.size());
            for (InstanceBytes instance : publication.instances()) {
                add(sum, instance.json());
            }
        }
        return new ServiceDigest(sum.hash().toString(), instances, publishers);
    }

    /** The length prefix keeps different sequences of parts from producing the same input. */
    private static void add(Hasher sum, byte[] bytes) {
        add(sum, bytes.length);
        sum.putBytes(bytes);
    }

    private static void add(Hasher sum, int number) {
        // Members compare these sums, in which the highest byte comes first.
        sum.putInt(Integer.reverseBytes(number));
    }
}
