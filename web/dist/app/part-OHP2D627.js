import{e as o,f as r,g as m}from"./part-6KAC6L42.js";import"./part-LSMZJR3N.js";export{r as setNotifications,o as showNotification,m as useNotifications};
