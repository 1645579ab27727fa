# The chat cases that CI runs a second time, on real processes, because virtual time only imitates what
# they test (tests/lib/virtual/README.md).

# on_real_processes(X [PREFIX...]): X_process_test runs the cases of X_test whose names start with one of
# the prefixes, or all of them.
function(on_real_processes name)
  get_target_property(source ${name}_test SOURCES)
  list(FILTER source INCLUDE REGEX "${name}_test\\.c$")
  file(READ ${source} code)
  foreach(prefix IN LISTS ARGN)
    if(NOT code MATCHES "\nTest\\([a-z_]+,[ \n]+${prefix}")
      message(FATAL_ERROR "${source} has no case that starts with ${prefix}")
    endif()
  endforeach()
  list(JOIN ARGN "*|" cases)
  parley_add_test(${name}_process_test process COMMAND ${name}_test -j1 --filter "*/@(${cases}*)"
    NEEDS ${name}_test sanitized)
endfunction()

# Crashes.
on_real_processes(block a_front_end_that_dies)
on_real_processes(chaos)
on_real_processes(counts match_the_model_after_a_front_end_dies)
on_real_processes(encryption an_encrypted_chat_takes refused_plain_text)
on_real_processes(files an_upload_resumes a_store_that_hangs)
on_real_processes(ops_chaos also_while_a_node_dies)
on_real_processes(protocol who_is_removed bad_frames)
on_real_processes(repair whoever_dies)

# Threads: the search index, password hashes, and outgoing requests.
on_real_processes(search)
on_real_processes(signin)
on_real_processes(hooks)

# Signals.
on_real_processes(about a_new_role_counts)
on_real_processes(device an_eviction_from_a_stale_list)
on_real_processes(groups losing_write_access a_connection_has_at_most)
on_real_processes(reference all_fields)
on_real_processes(rpc)
on_real_processes(silence a_request_goes_on)
on_real_processes(trace follows_one_person)

# Limits on CPU time and memory.
on_real_processes(rates)
on_real_processes(slow_reader)

# A shell script, and a signal.
on_real_processes(http the_protocol_guide_examples a_stream_is_notified)
