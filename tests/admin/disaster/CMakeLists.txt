# The seeds of CI must reach these events together.
string(JOIN "," events
  delete ban deactivate set_retention back_up save_revocations switch_off
  damage_at_start failed_verification rollback_accepted rollback_undone fill_disk lose_disk
  clock_ahead clock_behind loss_in_bucket)
kit_test(disaster_test process disaster_test 1 4 10 12 18 29 --jobs 3 --require ${events})
kit_test(disaster_continuous_test process disaster_test 101 106 --continuous
  --require service_finds_rollback,service_forget,segments_restored)
kit_test(disaster_three_nodes_test process disaster_test 120 122 --continuous --nodes 3
  --require writer_lost,machine_replaced,lose_majority,damage_replica,rollback_undone,switch_off,segments_restored)
string(JOIN "," service_events segments_restored service_finds_rollback service_forget)
kit_test(disaster_continuous_soak soak disaster_test --count 100 --continuous --require ${events},${service_events})
string(JOIN "," cluster_events writer_lost machine_replaced lose_majority service_revocations
  damage_replica damage_backup rollback_accepted rollback_undone one_disk_full clock_ahead clock_behind switch_off)
kit_test(disaster_three_nodes_soak soak disaster_test --count 100 --continuous --nodes 3
  --require ${service_events},${cluster_events})
kit_test(disaster_soak soak disaster_test --count 200 --require ${events},damage_in_status,expiry)

string(JOIN "," steps
  init_again init_new_place init_old_place init_new_key delete_old_repository backup backup_full forget verify drill
  rehearse fire twice overlap wrong_machine interrupted partition emptied promise_kept nothing_promised)
set(three_nodes --nodes 3 --require ${steps},recover_cut_off,outdated_file)
kit_test(mistakes_test process disaster_test 20 66 168 --mistakes --require ${steps})
kit_test(mistakes_three_nodes_test process disaster_test 6 47 152 --mistakes ${three_nodes})
kit_test(mistakes_soak soak disaster_test --count 50 --jobs 6 --mistakes --require ${steps})
kit_test(mistakes_three_nodes_soak soak disaster_test --count 50 --jobs 6 --mistakes ${three_nodes})
