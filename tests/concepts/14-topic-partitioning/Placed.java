import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends a record for each line, "key …" or "size …", and prints the topic partition of each. */
public class Placed {
    public static void main(String[] args) throws Exception {
        Properties told = new Properties();
        told.put("bootstrap.servers", args[0]);
        told.put("key.serializer", ByteArraySerializer.class);
        told.put("value.serializer", ByteArraySerializer.class);
        told.put("buffer.memory", 64 << 20); // all records wait there at once
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(told)) {
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
            CompletableFuture<Void> release = holdSender(producer, args[1]);
            try {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    String rest = line.substring(line.indexOf(' ') + 1);
                    boolean keyed = line.startsWith("key ");
                    byte[] key = keyed ? rest.getBytes("UTF-8") : null;
                    byte[] value = new byte[keyed ? 1 : Integer.parseInt(rest)];
                    sent.add(producer.send(new ProducerRecord<>(args[1], null, 1L, key, value)));
                }
            } finally {
                release.complete(null);
            }
            producer.flush();
        }
        for (Future<RecordMetadata> one : sent) {
            System.out.println(one.get().partition());
        }
    }

    /**
     * Stops the client's sender thread, in a callback, until the result is completed. A running
     * sender takes half-filled batches along with full ones, so timing would decide the switches.
     */
    static CompletableFuture<Void> holdSender(KafkaProducer<byte[], byte[]> producer, String topic) {
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        // A record that names its topic partition does not count for the sticky partitioner.
        producer.send(new ProducerRecord<>(topic, 0, null, new byte[1]), (where, error) -> {
            if (error != null) {
                held.completeExceptionally(error);
                return;
            }
            held.complete(null);
            release.join();
        });
        held.join();
        return release;
    }
}
