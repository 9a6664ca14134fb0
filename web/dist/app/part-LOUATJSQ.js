import{e as o,f as r,g as m}from"./part-7C4FKCXX.js";import"./part-XUJAFHVL.js";export{r as setNotifications,o as showNotification,m as useNotifications};
