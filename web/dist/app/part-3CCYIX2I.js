import{e as o,f as r,g as m}from"./part-QZYQ3QMA.js";import"./part-PVFGOOTN.js";export{r as setNotifications,o as showNotification,m as useNotifications};
