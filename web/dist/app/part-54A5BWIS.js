import{e as o,f as r,g as m}from"./part-NYUNAXRN.js";import"./part-DMALRSD7.js";export{r as setNotifications,o as showNotification,m as useNotifications};
