target_sources(parley_chat PRIVATE
  op_report.c
  op_reports.c)
