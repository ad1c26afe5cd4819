/**
 * Services, replicas, clients and the configuration of a cluster.
 *
 * <h2>A first service</h2>
 *
 * <ol>
 *   <li>Extend {@link MapService}: execute each {@link Operation} on a {@link StateMap}, which the library stores.
 *   <li>Create a {@link ClusterFolder}, which holds the cluster's configuration and private keys.
 *   <li>Start each {@link Replica} from that directory.
 *   <li>Connect a {@link BftClient} from that directory, and invoke operations.
 * </ol>
 *
 * <p>To replicate a Java interface instead of handling bytes, use {@code ObjectService} and {@code ObjectClient} from the module
 * {@code bft-objects}.
 *
 * <h2>All types, by task</h2>
 *
 * <dl>
 *   <dt>Writing a service
 *   <dd>{@link ReplicatedService}, {@link MapService}, {@link PredictingService}, {@link StateMap}, {@link KeyRange},
 *       {@link Operation}, {@link AgreedValues}, {@link CallRules}, {@link OperationRefusedException},
 *       {@link ReadResult}, {@link KeyedCalls}
 *   <dt>Saving a state that is not in a map
 *   <dd>{@link SnapshotWriter}, {@link SnapshotReader}, {@link SnapshotPart}, {@link StateView}
 *   <dt>Calling and watching a service
 *   <dd>{@link BftClient}, {@link InvocationException}, {@link CallKey}, {@link MapChanges}
 *   <dt>Proving a state to an outsider
 *   <dd>{@link ProofQuery}, {@link StateProof}, {@link ProvenEntries}, {@link InvalidProofException}
 *   <dt>Configuring a cluster
 *   <dd>{@link ClusterFolder}, {@link ClusterConfig}, {@link Protocol}, {@link Limit}, {@link Limits},
 *       {@link UsigConfig}, {@link Address}, {@link HostNames}, {@link Identity},
 *       {@link ConfigException}
 *   <dt>Creating a cluster with several parties
 *   <dd>{@link NewCard}, {@link Card}, {@link Founding}, {@link Party}, {@link Fingerprint}
 *   <dt>Running and monitoring a replica
 *   <dd>{@link Replica}, {@link ReplicaFiles}, {@link ReplicaListener}, {@link ReplicaStatus}, {@link ReplicaHealth},
 *       {@link ClusterHealth}, {@link Trouble}, {@link NamedCall}, {@link MapStatistics}, {@link RejectionReason}
 *   <dt>Reconfiguring and upgrading a cluster
 *   <dd>{@link ClusterAdmin}, {@link ClusterChange}, {@link SignedChange}, {@link Administrators},
 *       {@link Versions}, {@link SupportedVersions}
 *   <dt>Backing up, restoring and recovering
 *   <dd>{@link Backup}, {@link BackupListener}, {@link InvalidBackupException}, {@link Restore}, {@link Recovery},
 *       {@link Decision}, {@link ChangedResults}, {@link ChangedResultsException}
 *   <dt>Identifiers and positions
 *   <dd>{@link ReplicaId}, {@link ClientId}, {@link SequenceNumber}, {@link View}, {@link Epoch}, {@link NumberRanges}
 * </dl>
 *
 * <p>{@linkplain dev.quorate.core.receipt Receipts}, {@linkplain dev.quorate.core.timer timers},
 * {@linkplain dev.quorate.core.wrapper service wrappers} and {@linkplain dev.quorate.core.storage stores} have packages of their
 * own.
 */
@NullMarked
package dev.quorate.core;

import org.jspecify.annotations.NullMarked;
