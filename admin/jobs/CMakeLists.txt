# admin/jobs/: the commands through which periodic jobs report to the health checks.
target_sources(parley PRIVATE
  job.c)
